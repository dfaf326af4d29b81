/**
 * The finite score of a colocation with a cloned service is a bonus plus the weight of the service. The bonus is a
 * multiple of this number. It then rarely changes, and the weight 60 stays readable in the score 10060.
 */
export const serviceBonusStep = 10_000;

/** Returns the weight that is part of such a score. */
export const getWeightInServiceScore = (score: number): number => score % serviceBonusStep;
