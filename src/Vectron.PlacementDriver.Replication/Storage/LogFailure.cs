using Vectron.PlacementDriver.Domain.Serialization;

namespace Vectron.PlacementDriver.Replication.Storage;

/// <summary>Creates the exception that tells an operator why a log cannot be used.</summary>
internal static class LogFailure
{
    /// <summary>Builds the error for a log whose entries could not be read or applied.</summary>
    public static DataDirectoryException CreateException(string folder, Exception failure) =>
        UnreadableStateException.FindFeatureLevelError(failure) is { } featureLevelError
            ? new DataDirectoryException(
                $"this node cannot use the log in {folder}: {featureLevelError.Message}. Its data is intact: keep it, and start the " +
                "version that the other nodes run", failure)
            : new DataDirectoryException(
                $"the log is damaged, so {folder} cannot be used: {(failure.InnerException ?? failure).Message}. " +
                DataDirectoryException.Advice, failure);
}
