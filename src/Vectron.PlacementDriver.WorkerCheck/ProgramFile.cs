using System.Buffers.Binary;
using System.Runtime.InteropServices;
using Vectron.PlacementDriver.Platform.Files;
using Vectron.PlacementDriver.TextFormats;

namespace Vectron.PlacementDriver.WorkerCheck;

/// <summary>Refuses files that this machine cannot start, with a clearer reason than the system would give.</summary>
internal static class ProgramFile
{
    // The place and the values of e_machine in an ELF header: see elf(5).
    private const int MachineOffset = 18;

    private const UnixFileMode Executable =
        UnixFileMode.UserExecute | UnixFileMode.GroupExecute | UnixFileMode.OtherExecute;

    private static readonly Dictionary<Architecture, ushort> Machines = new()
    {
        [Architecture.X64] = 62,
        [Architecture.Arm64] = 183,
    };

    /// <summary>Returns the full path of a program.</summary>
    /// <exception cref="UnusableProgramException">The file is not a program for this machine.</exception>
    public static string Resolve(string path) => FindProblem(path) is { } problem
        ? throw new UnusableProgramException($"{path} {problem}")
        : Path.GetFullPath(path);

    private static string? FindProblem(string path)
    {
        if (!OperatingSystem.IsLinux())
        {
            return "can be checked only on Linux";
        }

        if (Directory.Exists(path))
        {
            return "is a folder; name the worker's program, such as bin/worker";
        }

        var file = new FileInfo(path);
        try
        {
            // Pipes and devices have no length either, and reading them could block.
            if (file.Length == 0)
            {
                return "is empty, or not a regular file";
            }

            var isExecutable = (File.GetUnixFileMode(path) & Executable) != 0;
            return isExecutable ? FindFormatProblem(file) : "is not executable; run chmod +x on it";
        }
        catch (IOException e) when (e is FileNotFoundException or DirectoryNotFoundException)
        {
            return "does not exist";
        }
    }

    private static string? FindFormatProblem(FileInfo file)
    {
        Span<byte> header = stackalloc byte[MachineOffset + sizeof(ushort)];
        using var stream = file.OpenRead();
        if (stream.Length > FileSizeLimit.WorkerProgram.MaxBytes)
        {
            return $"is larger than {ByteSize.Format(FileSizeLimit.WorkerProgram.MaxBytes)}, so it is not a worker";
        }

        stream.ReadAtLeast(header, header.Length, throwOnEndOfStream: false);
        if (header.StartsWith("#!"u8))
        {
            // The system would report that the interpreter does not exist.
            var firstLine = FileSizeLimit.WorkerProgram.ReadText(file.FullName).Split('\n', count: 2)[0];
            return firstLine.EndsWith('\r') ? "has Windows line endings; save it with LF" : null;
        }

        if (!header.StartsWith("\u007fELF"u8))
        {
            return "is not a program for Linux";
        }

        var here = RuntimeInformation.OSArchitecture;
        var machine = BinaryPrimitives.ReadUInt16LittleEndian(header[MachineOffset..]);
        return Machines.TryGetValue(here, out var expected) && machine != expected
            ? $"is built for another processor than this machine's, which is {here}"
            : null;
    }
}
