namespace Vectron.PlacementDriver.Replication;

/// <summary>
/// The data directory cannot be used: it is locked by another process, cannot be written, belongs to another node or
/// cluster, lacks a file, or contains a damaged one. The message names the directory or file and says what to do.
/// </summary>
public sealed class DataDirectoryException : IOException
{
    /// <summary>What to do about a directory that cannot be repaired.</summary>
    internal const string Advice =
        "Keep a copy of the data directory. If the cluster still has a majority without this node, empty the directory and readmit the node. Otherwise, run 'vectron-placementdriver salvage' or restore a backup";

    /// <summary>Creates an exception with a message that names the path and the problem.</summary>
    public DataDirectoryException(string message, Exception? innerException = null)
        : base(message, innerException)
    {
    }

    /// <summary>
    /// The message without <see cref="Advice"/>. Use it when that advice does not apply, for example because the
    /// damaged data did not come from this node's directory.
    /// </summary>
    internal string MessageWithoutAdvice => Message.Replace($". {Advice}", "", StringComparison.Ordinal);

    /// <summary>Creates an exception for damage that cannot be repaired, and adds <see cref="Advice"/>.</summary>
    internal static DataDirectoryException CreateForDamage(string problem, Exception? innerException = null) =>
        new($"{problem.TrimEnd('.')}. {Advice}", innerException);
}
