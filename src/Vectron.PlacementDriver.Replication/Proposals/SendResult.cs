namespace Vectron.PlacementDriver.Replication.Proposals;

/// <summary>The result of one attempt to get a batch into the log.</summary>
internal enum SendResult
{
    /// <summary>Committed and applied; every proposal was completed.</summary>
    Applied,

    /// <summary>No leader accepted the batch and nothing was appended, so a retry is safe.</summary>
    NotAppended,

    /// <summary>The batch may have been appended, so it must not be sent again.</summary>
    Unknown,
}
