using System.IO.Compression;
using System.Security.Cryptography;
using Vectron.PlacementDriver.Domain.Messages;
using Vectron.PlacementDriver.Domain.Serialization;

namespace Vectron.PlacementDriver.Domain.Restoring;

/// <summary>Reads the state from the parts of a backup.</summary>
internal static class SentBackup
{
    /// <summary>Returns the state, or a message that explains why it cannot be read.</summary>
    public static (PlacementSnapshot? State, CodedMessage? Damage) Read(IncomingBackup incoming, string sha256, int featureLevel)
    {
        var bytes = new byte[incoming.Bytes];
        var offset = 0;
        foreach (var part in incoming.Parts)
        {
            part.CopyTo(bytes, offset);
            offset += part.Length;
        }

        var actual = Convert.ToHexStringLower(SHA256.HashData(bytes));
        if (actual != sha256)
        {
            return (null, MessageCode.BackupPartsDiffer.With(actual, sha256));
        }

        using var decompressed = new GZipStream(new MemoryStream(bytes), CompressionMode.Decompress);
        try
        {
            return (SnapshotCodec.Read(decompressed, RestoreRule.MaxPlainBytes, featureLevel), null);
        }
        catch (UnreadableStateException unreadable)
        {
            return (null, CodedMessage.OfText(unreadable.Message));
        }
        catch (InvalidDataException damage)
        {
            return (null, MessageCode.BackupNotCompressed.With(damage.Message));
        }
    }
}
