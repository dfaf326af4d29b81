/**
 * Some buttons disappear when they have done their work, such as "Repair everything". The focus then goes to the
 * section of the button, so that the user of a keyboard or a screen reader continues there.
 */
export function keepFocusInSection(root: HTMLElement): void {
  let focused: { readonly element: Element; readonly section: HTMLElement | null } | undefined;
  root.addEventListener('focusin', ({ target }) => {
    if (target instanceof Element) focused = { element: target, section: target.closest('section') };
  });
  addEventListener('pointerdown', () => {
    focused = undefined;
  });
  new MutationObserver(() => {
    if (!focused?.section || focused.element.isConnected || document.activeElement !== document.body) return;
    focused.section.tabIndex = -1;
    focused.section.focus();
  }).observe(root, { subtree: true, childList: true });
}
