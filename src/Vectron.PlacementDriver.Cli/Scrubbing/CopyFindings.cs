namespace Vectron.PlacementDriver.Cli.Scrubbing;

/// <summary>How one copy of a shard compares with the other copies, on the vectors that a scrub sampled.</summary>
internal sealed class CopyFindings
{
    /// <summary>The number of sampled vectors that were checked in the copy. Deleted vectors do not count.</summary>
    public int Sampled { get; set; }

    /// <summary>The number of sampled vectors that the copy holds with a value that is not known to be old.</summary>
    public int Held { get; set; }

    /// <summary>
    /// The number of deleted vectors that the copy still holds. They are also listed in <see cref="Stale"/>.
    /// </summary>
    public int Undeleted { get; set; }

    /// <summary>The vectors that the copy lacks.</summary>
    public List<string> Missing { get; } = [];

    /// <summary>The vectors that have an old value in the copy, or should have been deleted from it.</summary>
    public List<string> Stale { get; } = [];

    /// <summary>
    /// The vectors in which the copy differs from another copy, if <see cref="ShardVote"/> cannot tell which copy is
    /// wrong.
    /// </summary>
    public List<string> Differing { get; } = [];

    /// <summary>The share of the sample that the copy had right, rounded down; null if the sample is empty.</summary>
    public int? HeldPercent
    {
        get
        {
            // Sampled leaves out deleted vectors, but each one that the copy still holds counts against the copy.
            var total = Sampled + Undeleted;
            return total == 0 ? null : (int)(100L * Held / total);
        }
    }
}
