const COLORS = 8;

/** Returns the colour of a datacenter. It follows its number, so it stays when others are added or removed. */
export function colorOf(status, name) {
  const datacenter = status.datacenters.find(each => each.name === name);
  return datacenter ? `var(--series-${((datacenter.id - 1) % COLORS) + 1})` : 'var(--faint)';
}
