namespace Vectron.PlacementDriver.Cli.Scrubbing;

/// <summary>
/// Collects the sampled vectors that show one kind of difference in a copy. The first few vectors are read again to
/// rule out concurrent writes, and serve as proof. The rest are only counted.
/// </summary>
internal sealed class Evidence
{
    private const int MaxExamples = 3;

    private readonly List<string> examples = [];

    /// <summary>The number of vectors.</summary>
    public int Count { get; private set; }

    /// <summary>The ids of the first few vectors.</summary>
    public IReadOnlyList<string> Examples => examples;

    /// <summary>Whether at least one difference was confirmed.</summary>
    public bool IsProven => Count > 0;

    /// <summary>Whether the next difference must be confirmed by further reads before it is added.</summary>
    public bool NeedsProof => examples.Count < MaxExamples;

    /// <summary>Adds a vector.</summary>
    public void Add(string id)
    {
        Count++;
        if (NeedsProof)
        {
            examples.Add(id);
        }
    }
}
