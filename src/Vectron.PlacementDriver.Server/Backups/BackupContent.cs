using System.Security.Cryptography;
using Vectron.PlacementDriver.Platform.Files;
using Vectron.PlacementDriver.StateMachine.Serialization;
using Vectron.PlacementDriver.StateMachine.State;

namespace Vectron.PlacementDriver.Server.Backups;

/// <summary>Checks a whole backup file without loading its state, which would double the node's memory use.</summary>
internal static class BackupContent
{
    /// <summary>Whether the last line has the SHA-256 of all lines before it, as a restore would read them.</summary>
    public static bool IsIntact(string file)
    {
        using var input = File.OpenRead(file);
        try
        {
            new BackupLineReader(input, file).Read();
            return true;
        }
        catch (InvalidDataException)
        {
            return false;
        }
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
