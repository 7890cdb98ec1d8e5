using System.Text;

namespace Vectron.PlacementDriver.Cli.Certificates;

/// <summary>Writes certificates and keys. A secret file is never readable by others, not even for a moment.</summary>
internal static class PemWriter
{
    /// <summary>Writes a new file, and creates its directory if needed.</summary>
    /// <exception cref="IOException">The file exists, or cannot be written.</exception>
    public static void Create(string path, string pem, bool isSecret)
    {
        var options = new FileStreamOptions
        {
            Mode = FileMode.CreateNew,
            Access = FileAccess.Write,
            Options = FileOptions.WriteThrough,
            BufferSize = 0,
        };
        if (isSecret && !OperatingSystem.IsWindows())
        {
            options.UnixCreateMode = UnixFileMode.UserRead | UnixFileMode.UserWrite;
        }

        Directory.CreateDirectory(Path.GetDirectoryName(Path.GetFullPath(path))!);
        var file = new FileStream(path, options);
        try
        {
            using (file)
            {
                file.Write(Encoding.ASCII.GetBytes($"{pem}\n"));
            }
        }
        catch
        {
            File.Delete(path);
            throw;
        }
    }

    /// <summary>Writes or replaces a file atomically: a reader sees either the old content or the new.</summary>
    /// <exception cref="IOException">The file cannot be written. Its old content is unchanged.</exception>
    public static void Replace(string path, string pem, bool isSecret)
    {
        var temporaryPath = $"{path}.{Path.GetRandomFileName()}.unfinished";
        Create(temporaryPath, pem, isSecret);
        try
        {
            File.Move(temporaryPath, path, overwrite: true);
        }
        catch
        {
            File.Delete(temporaryPath);
            throw;
        }
    }
}
