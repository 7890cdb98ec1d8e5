using Vectron.PlacementDriver.Health;

namespace Vectron.PlacementDriver.Planning.Diagnosis;

/// <summary>How much of one of the cluster's limits is in use.</summary>
/// <param name="Name">The limit's name in the metrics. It never changes.</param>
/// <param name="Share">The share that is in use; 1 at the limit.</param>
public sealed record LimitUse(string Name, double Share)
{
    /// <summary>The name of the check that warns of all limits.</summary>
    public const string CheckName = Checks.LimitsName;

    /// <summary>The check warns from this share of the size at which refusals begin.</summary>
    public const double WarningShare = 0.8;

    /// <summary>The warning; null while the limit is far.</summary>
    internal Violation? Warning { get; init; }
}
