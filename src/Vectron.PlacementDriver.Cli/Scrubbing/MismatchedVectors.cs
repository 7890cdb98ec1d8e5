namespace Vectron.PlacementDriver.Cli.Scrubbing;

/// <summary>
/// Collects either the sampled vectors that are missing from a copy, or those that are stale in it. The caller rereads
/// the first few vectors to rule out concurrent writes. Their ids are kept as examples. The rest are only counted.
/// </summary>
internal sealed class MismatchedVectors
{
    private const int MaxExamples = 3;

    private readonly List<string> examples = [];

    /// <summary>The number of vectors.</summary>
    public int Count { get; private set; }

    /// <summary>The ids of the first few vectors.</summary>
    public IReadOnlyList<string> Examples => examples;

    /// <summary>Whether at least one mismatch was confirmed.</summary>
    public bool HasAny => Count > 0;

    /// <summary>Whether the next mismatch must be confirmed by further reads before it is added.</summary>
    public bool NeedsConfirmation => examples.Count < MaxExamples;

    /// <summary>Adds a vector.</summary>
    public void Add(string id)
    {
        Count++;
        if (NeedsConfirmation)
        {
            examples.Add(id);
        }
    }
}
