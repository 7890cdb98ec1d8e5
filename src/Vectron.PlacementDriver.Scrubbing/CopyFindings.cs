namespace Vectron.PlacementDriver.Scrubbing;

/// <summary>How one copy of a shard compares with the other copies, on the vectors that a scrub sampled.</summary>
internal sealed class CopyFindings
{
    /// <summary>The vectors that the copy lacks.</summary>
    public List<string> Missing { get; } = [];

    /// <summary>The vectors that have an old value in the copy, or should have been deleted from it.</summary>
    public List<string> Stale { get; } = [];

    /// <summary>
    /// The vectors in which the copy differs from another copy, if <see cref="ShardVote"/> cannot tell which copy is
    /// wrong.
    /// </summary>
    public List<string> Differing { get; } = [];

    /// <summary>The <see cref="Stale"/> vectors, and the <see cref="Differing"/> ones that the copy holds.</summary>
    public List<string> AtRisk { get; } = [];

    /// <summary>The number of sampled vectors that were checked in the copy and do not seem deleted.</summary>
    public int Sampled { get; set; }

    /// <summary>
    /// How many of the <see cref="Sampled"/> vectors the copy holds. A differing value counts, a stale one does not.
    /// </summary>
    public int Correct { get; set; }

    /// <summary>How many of the <see cref="Stale"/> vectors should have been deleted.</summary>
    public int DeletedButHeld { get; set; }

    /// <summary>The share of the sample that the copy had right, rounded down; null if the sample is empty.</summary>
    public int? HeldPercent
    {
        get
        {
            // A deleted vector counts only against the copies that still hold it.
            var total = Sampled + DeletedButHeld;
            return total == 0 ? null : (int)(100L * Correct / total);
        }
    }
}
