using System.Globalization;
using System.Security.Cryptography;
using Vectron.PlacementDriver.Platform.Files;
using Vectron.PlacementDriver.Replication.Raft;
using Vectron.PlacementDriver.StateMachine.Serialization;

namespace Vectron.PlacementDriver.Replication.Storage;

/// <summary>
/// Reads and writes snapshot files. A file consists of a header with the length and checksum, followed by the state.
/// </summary>
internal static class SnapshotFile
{
    private const string Extension = ".snapshot";
    private const int CopyBufferSize = 1 << 16;

    /// <summary>Returns a snapshot's file name. The names sort by index.</summary>
    public static string GetFileName(long index, long term) =>
        string.Create(CultureInfo.InvariantCulture, $"{index:D20}-{term:D20}{Extension}");

    /// <summary>Parses the index and the term from a snapshot's file name.</summary>
    public static bool TryParseFileName(string path, out long index, out long term)
    {
        index = 0;
        term = 0;
        if (Path.GetExtension(path) != Extension)
        {
            return false;
        }

        if (Path.GetFileNameWithoutExtension(path).Split('-') is not [var indexText, var termText])
        {
            return false;
        }

        return long.TryParse(indexText, NumberStyles.None, CultureInfo.InvariantCulture, out index)
            && long.TryParse(termText, NumberStyles.None, CultureInfo.InvariantCulture, out term);
    }

    /// <summary>Writes a state to a file. The content is durable on return, but the directory entry is not.</summary>
    public static void Write(string path, ICapturedState state, long index, long term, FreeSpaceGuard space)
    {
        using var file = DurableFile.Create(path);

        // Reserve room for the header, which is written last because it needs the state's length and hash.
        file.Write(new byte[SnapshotFileHeader.Size]);
        using (var hashingStream = new HashingStream(file, space))
        {
            state.WriteTo(hashingStream);
            var header = SnapshotFileHeader.Create(index, term, hashingStream.BytesWritten, hashingStream.FinishHash());
            file.Position = 0;
            file.Write(header.Encode());
        }

        file.Flush();
    }

    /// <summary>Reads the whole file, and verifies its length and checksum.</summary>
    /// <exception cref="DataDirectoryException">The file is damaged. The message names the file.</exception>
    public static SnapshotFileHeader Verify(string path)
    {
        using var file = OpenRead(path);
        var header = ReadHeader(file, path);
        var stateLength = file.Length - SnapshotFileHeader.Size;
        if (stateLength != header.Length)
        {
            throw DataDirectoryException.CreateForDamage(
                $"{path} is damaged: it has {stateLength} bytes of state instead of {header.Length}");
        }

        // The checksum covers the header's fields and the state, so build the header again and compare the two.
        var hash = Convert.ToHexStringLower(SHA256.HashData(file));
        if (SnapshotFileHeader.Create(header.Index, header.Term, header.Length, hash) != header)
        {
            throw DataDirectoryException.CreateForDamage($"{path} is damaged: its checksum does not match");
        }

        return header;
    }

    /// <summary>Restores the state from a file. Another thread verifies the file at the same time.</summary>
    /// <exception cref="DataDirectoryException">
    /// The file is damaged, or its content cannot be restored. The message names the file.
    /// </exception>
    public static void RestoreTo(IReplicatedState state, string path)
    {
        using var file = OpenRead(path);
        var header = ReadHeader(file, path);
        var verification = Task.Run(() => Verify(path));
        void ThrowIfDamaged() => verification.GetAwaiter().GetResult();

        try
        {
            // Restore reads the file, calls verifySnapshot, and only then changes the state.
            state.Restore(file, header.Index, header.Term, verifySnapshot: ThrowIfDamaged);
        }
        catch (Exception e) when (e is not DataDirectoryException)
        {
            // A damaged file can cause any exception, so check for damage first.
            ThrowIfDamaged();
            if (e is InvalidDataException)
            {
                throw CreateRestoreException(path, e);
            }

            throw;
        }
    }

    /// <summary>Opens a file for reading. The stream stays readable even if the file is deleted.</summary>
    public static FileStream OpenRead(string path) => new(path, new FileStreamOptions
    {
        Mode = FileMode.Open,
        Access = FileAccess.Read,
        Share = FileShare.Read | FileShare.Delete,
        BufferSize = CopyBufferSize,
        Options = FileOptions.SequentialScan,
    });

    private static SnapshotFileHeader ReadHeader(FileStream file, string path)
    {
        var header = new byte[SnapshotFileHeader.Size];
        var bytesRead = file.ReadAtLeast(header, header.Length, throwOnEndOfStream: false);
        if (bytesRead != header.Length)
        {
            throw DataDirectoryException.CreateForDamage($"{path} is damaged: its header is truncated");
        }

        return SnapshotFileHeader.Decode(header, path);
    }

    private static DataDirectoryException CreateRestoreException(string path, Exception failure)
    {
        var problem = $"{path} cannot be restored: {failure.Message}";
        var isFeatureLevelTooHigh = UnreadableStateException.FindFeatureLevelError(failure) is not null;
        if (isFeatureLevelTooHigh)
        {
            return new DataDirectoryException(
                $"{problem}. Its data is intact: keep it, and start the version that the other nodes run", failure);
        }

        return DataDirectoryException.CreateForDamage(problem, failure);
    }
}
