/** Groups items by a key. The groups, and the items in each group, keep their original order. */
export function groupByKey<Item, Key>(
  items: Iterable<Item>,
  keyOf: (item: Item) => Key,
): Map<Key, [Item, ...Item[]]> {
  // No group is empty, which the type of Map.groupBy does not say.
  return Map.groupBy(items, (item) => keyOf(item)) as Map<Key, [Item, ...Item[]]>;
}
