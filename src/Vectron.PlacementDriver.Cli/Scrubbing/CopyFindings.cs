namespace Vectron.PlacementDriver.Cli.Scrubbing;

/// <summary>How one copy compares with the sample.</summary>
internal sealed class CopyFindings
{
    /// <summary>The number of sampled vectors that were checked in the copy. Deleted vectors do not count.</summary>
    public int Sampled { get; set; }

    /// <summary>How many of them it holds, with a value that is not known to be old.</summary>
    public int Held { get; set; }

    /// <summary>The number of deleted vectors among the <see cref="Stale"/> ones.</summary>
    public int Undeleted { get; set; }

    /// <summary>The vectors that the copy lacks.</summary>
    public List<string> Missing { get; } = [];

    /// <summary>The vectors that have an old value in the copy, or should have been deleted from it.</summary>
    public List<string> Stale { get; } = [];

    /// <summary>The vectors in which it differs from another copy, while the votes do not show which one is wrong.</summary>
    public List<string> Differing { get; } = [];

    /// <summary>The share of the sample that the copy had right, rounded down; null if the sample is empty.</summary>
    public int? HeldPercent => Sampled + Undeleted == 0 ? null : (int)(100L * Held / (Sampled + Undeleted));
}
