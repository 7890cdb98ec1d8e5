using System.Security.Cryptography;
using System.Text;
using Vectron.PlacementDriver.Domain;
using Vectron.PlacementDriver.Domain.Serialization;
using Vectron.PlacementDriver.Shared;

namespace Vectron.PlacementDriver.Server.Backups;

/// <summary>Checks a whole backup file without loading its state, which would double the node's memory use.</summary>
internal static class BackupContent
{
    /// <summary>Whether the last line has the SHA-256 of all lines before it, as a restore would read them.</summary>
    public static bool IsIntact(string file)
    {
        using var input = File.OpenRead(file);
        using var hash = IncrementalHash.CreateHash(HashAlgorithmName.SHA256);
        byte[] lastLine = [];
        try
        {
            foreach (var line in BackupLineReader.Read(input, file))
            {
                hash.AppendData(lastLine);
                lastLine = line;
            }
        }
        catch (InvalidDataException)
        {
            return false;
        }

        // The last line ends with the quoted hash and two closing braces.
        var quotedHash = $"\"{Convert.ToHexStringLower(hash.GetCurrentHash())}\"";
        return Encoding.UTF8.GetString(lastLine).EndsWith(quotedHash + "}}\n", StringComparison.Ordinal);
    }

    /// <summary>Checks that the file holds exactly the given state.</summary>
    /// <exception cref="IOException">The content differs, or cannot be read.</exception>
    public static void Verify(string file, PlacementSnapshot state)
    {
        using var input = File.OpenRead(file);
        var fileHash = Convert.ToHexStringLower(SHA256.HashData(input));
        if (fileHash != SnapshotCodec.ComputeHash(state))
        {
            throw new IOException($"{file} failed verification: its content differs from the state that was written");
        }
    }
}
