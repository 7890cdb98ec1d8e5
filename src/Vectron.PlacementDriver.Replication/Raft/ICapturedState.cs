namespace Vectron.PlacementDriver.Replication.Raft;

/// <summary>An immutable view of the state, to be written as a snapshot.</summary>
internal interface ICapturedState
{
    /// <summary>Writes the state. Called once, on a background thread.</summary>
    void WriteTo(Stream stream);
}
