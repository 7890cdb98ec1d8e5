namespace Vectron.PlacementDriver.Server.Rpc.Calls;

/// <summary>
/// Limits for the percentages and rates in requests. The driver stores such values in thousandths, but MaxPercent and
/// MaxRate apply to the values as sent.
/// </summary>
internal static class RequestBounds
{
    /// <summary>
    /// The highest valid percentage. It is above 100 because a worker may add up the usage of many cores.
    /// </summary>
    public const double MaxPercent = 1_000_000;

    /// <summary>100 percent, expressed in thousandths of a percent.</summary>
    public const int HundredPercentInMilliPercent = 100_000;

    /// <summary>The highest valid rate.</summary>
    public const double MaxRate = 1e12;
}
