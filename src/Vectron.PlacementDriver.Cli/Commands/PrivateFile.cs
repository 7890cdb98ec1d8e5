using Vectron.PlacementDriver.Platform.Files;

namespace Vectron.PlacementDriver.Cli.Commands;

/// <summary>
/// A new file that other users of this machine cannot read. It has a temporary name until it is complete, and is
/// deleted if it never is.
/// </summary>
internal sealed class PrivateFile(string path) : IDisposable
{
    /// <summary>The path until <see cref="Complete"/>.</summary>
    public string TemporaryPath { get; } = DurableFile.GetUnfinishedPath(path);

    /// <summary>Refuses the paths of standard output, which cannot be created or renamed.</summary>
    /// <exception cref="UsageException">The path is one of them.</exception>
    public static void ThrowIfStandardOutput(string path)
    {
        if (path is "/dev/stdout" or "/dev/fd/1" or "/proc/self/fd/1")
        {
            throw new UsageException($"to write to standard output, give '-' in place of {path}");
        }
    }

    /// <summary>Creates the file. Dispose of the stream before <see cref="Complete"/>.</summary>
    /// <exception cref="UsageException">The path is a folder, or its folder does not exist.</exception>
    public FileStream Create()
    {
        if (Directory.Exists(path))
        {
            throw new UsageException($"{path} cannot be written: it is a folder");
        }

        if (!Directory.Exists(Path.GetDirectoryName(Path.GetFullPath(path))))
        {
            throw new UsageException($"{path} cannot be written: its folder does not exist");
        }

        return DurableFile.CreateNew(TemporaryPath, isPrivate: true);
    }

    /// <summary>Gives the file its name. From then on it survives a power cut.</summary>
    /// <exception cref="IOException">A file of that name exists.</exception>
    public void Complete() => DurableFile.Publish(TemporaryPath, path, overwrite: false);

    /// <inheritdoc/>
    public void Dispose()
    {
        if (File.Exists(TemporaryPath))
        {
            File.Delete(TemporaryPath);
        }
    }
}
