namespace Vectron.PlacementDriver.Simulator.Cluster;

/// <summary>The delay and loss rate between simulated clients (workers and gateways) and the driver.</summary>
/// <param name="MaxDelay">The maximum one-way delay of a message.</param>
/// <param name="LossPerMille">Messages lost per thousand, in each direction.</param>
internal sealed record NetworkQuality(TimeSpan MaxDelay, int LossPerMille)
{
    /// <summary>No simulated delay or loss.</summary>
    public static NetworkQuality Perfect { get; } = new(TimeSpan.Zero, 0);
}
