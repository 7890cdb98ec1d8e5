namespace Vectron.PlacementDriver.Replication.Tests.Nodes;

/// <summary>The context that a test attaches to an entry to find out the entry's index and term.</summary>
internal sealed class Proposal(string payload)
{
    public string Payload => payload;

    public (long Index, long Term)? Place { get; private set; }

    public void Applied(long index, long term) => Place = (index, term);
}
