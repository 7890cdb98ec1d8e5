namespace Vectron.PlacementDriver.Server.Rpc.Calls;

/// <summary>Limits for the numbers in requests that are converted to thousandths.</summary>
internal static class RequestBounds
{
    /// <summary>
    /// The highest valid percentage. It is above 100 because a worker may add up the usage of many cores.
    /// </summary>
    public const double HighestPercent = 1_000_000;

    /// <summary>100 percent in thousandths.</summary>
    public const int FullMilliPercent = 100_000;

    /// <summary>The highest valid rate.</summary>
    public const double HighestRate = 1e12;
}
