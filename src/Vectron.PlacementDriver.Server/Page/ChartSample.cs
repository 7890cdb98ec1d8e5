namespace Vectron.PlacementDriver.Server.Page;

/// <summary>One point of the page's charts.</summary>
/// <param name="Sequence">Counts from 1 since this node started.</param>
/// <param name="At">When the sample was taken, in Unix milliseconds by this node's clock.</param>
/// <param name="Rate">Changes of the state per second since the previous sample.</param>
/// <param name="Queries">Total queries per second across all workers.</param>
internal sealed record ChartSample(long Sequence, long At, double Rate, double Queries);
