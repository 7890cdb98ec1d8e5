using Vectron.PlacementDriver.Domain.Serialization;

namespace Vectron.PlacementDriver.Replication.Storage;

/// <summary>Creates the exception that tells an operator why a log cannot be used.</summary>
internal static class LogFailure
{
    /// <summary>Builds the error for a log whose entries could not be read or applied.</summary>
    public static DataDirectoryException CreateException(string folder, Exception failure)
    {
        if (UnreadableStateException.FindFeatureLevelError(failure) is { } featureLevelError)
        {
            return new DataDirectoryException(
                $"this node cannot use the log in {folder}: {featureLevelError.Message}. " +
                "Its data is intact: keep it, and start the version that the other nodes run",
                failure);
        }

        var cause = failure.InnerException ?? failure;
        return new DataDirectoryException(
            $"the log is damaged, so {folder} cannot be used: {cause.Message}. {DataDirectoryException.Advice}",
            failure);
    }
}
