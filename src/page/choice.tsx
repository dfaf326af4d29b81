import { useId } from 'preact/hooks';

interface Props {
  readonly title: string;
  readonly names: readonly string[];
  /** The index of the selected tab in `names`. */
  readonly chosen: number;
  readonly onChoose: (index: number) => void;
}

/** A group of radio buttons that is styled as tabs. */
export function TabSelector({ title, names, chosen, onChoose }: Props) {
  const group = useId();
  return (
    <fieldset class="choice">
      <legend>{title}</legend>
      {names.map((name, index) => (
        <label key={name}>
          <input type="radio" name={group} checked={index === chosen} onChange={() => onChoose(index)} />
          {name}
        </label>
      ))}
    </fieldset>
  );
}
