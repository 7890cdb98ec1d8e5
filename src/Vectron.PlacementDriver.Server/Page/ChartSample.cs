namespace Vectron.PlacementDriver.Server.Page;

/// <summary>One data point in the web page's charts.</summary>
/// <param name="Sequence">The sequence number; starts at 1 when this node starts.</param>
/// <param name="At">When the sample was taken, in Unix milliseconds by this node's clock.</param>
/// <param name="Rate">State changes per second since the previous sample.</param>
/// <param name="Queries">Total queries per second across all workers.</param>
internal sealed record ChartSample(long Sequence, long At, double Rate, double Queries);
