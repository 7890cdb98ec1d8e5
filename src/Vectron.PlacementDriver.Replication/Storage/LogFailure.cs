using Vectron.PlacementDriver.StateMachine.Serialization;

namespace Vectron.PlacementDriver.Replication.Storage;

/// <summary>Creates the exception that tells an operator why a log cannot be used.</summary>
internal static class LogFailure
{
    /// <summary>Builds the error for a log whose entries could not be read or applied.</summary>
    /// <param name="folder">The log's folder.</param>
    /// <param name="failure">The exception that reading or applying threw.</param>
    /// <param name="hasCheckFailed">Whether the exception comes from a check of the log's bytes.</param>
    public static DataDirectoryException CreateException(string folder, Exception failure, bool hasCheckFailed)
    {
        if (UnreadableStateException.FindFeatureLevelError(failure) is { } featureLevelError)
        {
            return new DataDirectoryException(
                $"this node cannot use the log in {folder}: {featureLevelError.Message}. " +
                "Its data is intact: keep it, and start the version that the other nodes run",
                failure);
        }

        var cause = failure.InnerException ?? failure;
        var lacksMemory = failure.GetBaseException() is OutOfMemoryException;
        if (lacksMemory || !hasCheckFailed)
        {
            var problem = lacksMemory ? "out of memory" : $"{cause.GetType().Name}: {cause.Message.TrimEnd('.')}";
            return new DataDirectoryException(
                $"the log in {folder} could not be applied: {problem}. No damage was found: keep the data directory",
                failure);
        }

        return new DataDirectoryException(
            $"the log is damaged, so {folder} cannot be used: {cause.Message}. {DataDirectoryException.Advice}",
            failure);
    }
}
