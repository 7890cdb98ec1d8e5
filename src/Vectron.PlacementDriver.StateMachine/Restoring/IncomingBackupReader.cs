using System.IO.Compression;
using System.Security.Cryptography;
using Vectron.PlacementDriver.StateMachine.Messages;
using Vectron.PlacementDriver.StateMachine.Serialization;

namespace Vectron.PlacementDriver.StateMachine.Restoring;

/// <summary>Reads the state from the parts of a backup.</summary>
internal static class IncomingBackupReader
{
    /// <summary>Returns the state. If the state cannot be read, returns the reason in <c>Damage</c> instead.</summary>
    public static (PlacementSnapshot? State, CodedMessage? Damage) Read(IncomingBackup incoming, string expectedSha256, int featureLevel)
    {
        var bytes = new byte[incoming.TotalBytes];
        var offset = 0;
        foreach (var part in incoming.Parts)
        {
            part.CopyTo(bytes, offset);
            offset += part.Length;
        }

        var actualSha256 = Convert.ToHexStringLower(SHA256.HashData(bytes));
        if (actualSha256 != expectedSha256)
        {
            return (null, MessageCode.BackupPartsDiffer.With(actualSha256, expectedSha256));
        }

        using var decompressed = new GZipStream(new MemoryStream(bytes), CompressionMode.Decompress);
        try
        {
            return (SnapshotCodec.Read(decompressed, RestoreRule.MaxDecompressedBytes, featureLevel), null);
        }
        catch (UnreadableStateException unreadable)
        {
            return (null, CodedMessage.FromText(unreadable.Message));
        }
        catch (InvalidDataException exception)
        {
            return (null, MessageCode.BackupNotCompressed.With(exception.Message));
        }
    }
}
