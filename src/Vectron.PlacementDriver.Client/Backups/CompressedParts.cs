using System.IO.Compression;
using System.Security.Cryptography;
using Google.Protobuf;

namespace Vectron.PlacementDriver.Client.Backups;

/// <summary>Compresses a file on the fly and returns it in parts, so that memory use stays bounded for any file size.</summary>
internal sealed class CompressedParts : IAsyncDisposable
{
    private const int ReadBytes = 64 * 1024;

    private readonly Stream input;
    private readonly int partBytes;
    private readonly MemoryStream compressed = new();
    private readonly GZipStream compressor;
    private readonly IncrementalHash hash = IncrementalHash.CreateHash(HashAlgorithmName.SHA256);
    private readonly byte[] buffer = new byte[ReadBytes];
    private int returnedBytes;
    private bool isInputExhausted;

    /// <summary>Prepares to compress a file. The input stream is read to its end but not closed.</summary>
    /// <param name="start">The bytes that were already read from the file.</param>
    /// <param name="input">The rest of the file.</param>
    /// <param name="partBytes">The maximum size of a part in bytes.</param>
    public CompressedParts(ReadOnlySpan<byte> start, Stream input, int partBytes)
    {
        (this.input, this.partBytes) = (input, partBytes);
        compressor = new GZipStream(compressed, CompressionLevel.Optimal, leaveOpen: true);
        compressor.Write(start);
        PlainBytes = start.Length;
    }

    /// <summary>The number of parts returned so far.</summary>
    public int Count { get; private set; }

    /// <summary>Bytes of the file read so far.</summary>
    public long PlainBytes { get; private set; }

    /// <summary>Returns the next part, which is never empty, or null at the end.</summary>
    public async ValueTask<ByteString?> NextAsync(CancellationToken cancellationToken)
    {
        while (!isInputExhausted && compressed.Length - returnedBytes < partBytes)
        {
            await CompressAsync(cancellationToken).ConfigureAwait(false);
        }

        var length = (int)Math.Min(partBytes, compressed.Length - returnedBytes);
        if (length == 0)
        {
            return null;
        }

        var part = ByteString.CopyFrom(compressed.GetBuffer(), returnedBytes, length);
        returnedBytes += length;
        if (returnedBytes == compressed.Length)
        {
            compressed.SetLength(returnedBytes = 0);
        }

        hash.AppendData(part.Span);
        Count++;
        return part;
    }

    /// <summary>The SHA-256 of all parts returned so far, in lower-case hex.</summary>
    public string Sha256() => Convert.ToHexStringLower(hash.GetCurrentHash());

    /// <inheritdoc/>
    public async ValueTask DisposeAsync()
    {
        await compressor.DisposeAsync().ConfigureAwait(false);
        await compressed.DisposeAsync().ConfigureAwait(false);
        hash.Dispose();
    }

    private async ValueTask CompressAsync(CancellationToken cancellationToken)
    {
        // Drop the bytes that were already returned, to make room for new bytes.
        if (returnedBytes > 0)
        {
            var rest = compressed.GetBuffer().AsMemory(returnedBytes, (int)compressed.Length - returnedBytes);
            rest.CopyTo(compressed.GetBuffer());
            compressed.SetLength(rest.Length);
            compressed.Position = rest.Length;
            returnedBytes = 0;
        }

        var read = await input.ReadAsync(buffer, cancellationToken).ConfigureAwait(false);
        PlainBytes += read;
        if (read > 0)
        {
            await compressor.WriteAsync(buffer.AsMemory(0, read), cancellationToken).ConfigureAwait(false);
        }
        else
        {
            isInputExhausted = true;
            await compressor.DisposeAsync().ConfigureAwait(false);
        }
    }
}
