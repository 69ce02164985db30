// Turns the totals of /v1/silos into rates and latencies.

const sum = values => values.reduce((total, value) => total + value, 0);

/** Estimates a quantile from counts by duration. Returns null if there are none. */
export function quantile(counts, bounds, share) {
  let rank = share * sum(counts);
  for (const [i, count] of counts.entries()) {
    if (count > 0 && rank <= count) {
      const lower = bounds[i - 1] ?? 0;
      return lower + ((bounds[i] - lower) * rank) / count;
    }

    rank -= count;
  }

  return null;
}

/** Compares two responses of /v1/silos. A silo that is missing from one, or has restarted between them, is left out. Returns null if none remains. */
export function trafficBetween(earlier, later) {
  const bounds = later.boundsMs;
  const [reads, writes, byDatacenter] = [bounds.map(() => 0), bounds.map(() => 0), new Map()];
  let failed = 0;
  for (const now of later.silos) {
    const before = earlier.silos.find(each => each.datacenter === now.datacenter && each.silo === now.silo);
    const seconds = before ? (now.uptimeMs - before.uptimeMs) / 1000 : 0;
    const requests = before ? sum(now.reads) + sum(now.writes) - sum(before.reads) - sum(before.writes) : 0;
    if (seconds > 0 && requests >= 0) {
      bounds.forEach((_, i) => {
        reads[i] += (now.reads[i] - before.reads[i]) / seconds;
        writes[i] += (now.writes[i] - before.writes[i]) / seconds;
      });
      failed += (now.failed - before.failed) / seconds;
      byDatacenter.set(now.datacenter, (byDatacenter.get(now.datacenter) ?? 0) + requests / seconds);
    }
  }

  return byDatacenter.size === 0 ? null : {
    reads: sum(reads),
    writes: sum(writes),
    failed,
    byDatacenter,
    readP50: quantile(reads, bounds, 0.5),
    readP99: quantile(reads, bounds, 0.99),
    writeP50: quantile(writes, bounds, 0.5),
    writeP99: quantile(writes, bounds, 0.99),
  };
}
