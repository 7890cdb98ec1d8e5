namespace Vectron.PlacementDriver.Replication.Tests.Nodes;

/// <summary>The context that a test attaches to an entry to find out the entry's index and term.</summary>
internal sealed class ProposalContext(string payload)
{
    public string Payload => payload;

    public (long Index, long Term)? LogPosition { get; private set; }

    public void MarkApplied(long index, long term) => LogPosition = (index, term);
}
