namespace Vectron.PlacementDriver.Replication.Storage;

/// <summary>Thrown for an entry whose term is older than the last entry's. Nothing was appended.</summary>
internal sealed class StaleTermException(long entryTerm, long logTerm)
    : InvalidOperationException($"an entry of term {entryTerm} cannot follow one of term {logTerm}");
