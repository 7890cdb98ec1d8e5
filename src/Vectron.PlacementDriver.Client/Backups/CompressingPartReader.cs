using System.IO.Compression;
using System.Security.Cryptography;
using Google.Protobuf;

namespace Vectron.PlacementDriver.Client.Backups;

/// <summary>Compresses a file on the fly and returns it in parts, so that memory use stays bounded for any file size.</summary>
internal sealed class CompressingPartReader : IAsyncDisposable
{
    private const int ReadBufferSize = 64 * 1024;

    private readonly Stream input;
    private readonly int maxPartBytes;

    // The compressor's output: first the bytes that were already returned in parts, then the pending bytes.
    private readonly MemoryStream compressed = new();
    private readonly GZipStream compressor;
    private readonly IncrementalHash hash = IncrementalHash.CreateHash(HashAlgorithmName.SHA256);
    private readonly byte[] buffer = new byte[ReadBufferSize];

    // How many bytes at the start of the compressor's output were already returned.
    private int returnedBytes;
    private bool isInputExhausted;

    /// <summary>Prepares to compress a file. The input stream is read to its end but not closed.</summary>
    /// <param name="firstBytes">The bytes that were already read from the file.</param>
    /// <param name="input">The rest of the file.</param>
    /// <param name="maxPartBytes">The maximum size of a part in bytes.</param>
    public CompressingPartReader(ReadOnlySpan<byte> firstBytes, Stream input, int maxPartBytes)
    {
        this.input = input;
        this.maxPartBytes = maxPartBytes;
        compressor = new GZipStream(compressed, CompressionLevel.Optimal, leaveOpen: true);
        compressor.Write(firstBytes);
        UncompressedBytesRead = firstBytes.Length;
    }

    /// <summary>The number of parts returned so far.</summary>
    public int PartCount { get; private set; }

    /// <summary>The number of bytes read from the file so far.</summary>
    public long UncompressedBytesRead { get; private set; }

    private long PendingBytes => compressed.Length - returnedBytes;

    /// <summary>Returns the next part, which is never empty, or null at the end.</summary>
    public async ValueTask<ByteString?> ReadNextPartAsync(CancellationToken cancellationToken)
    {
        while (!isInputExhausted && PendingBytes < maxPartBytes)
        {
            DropReturnedBytes();
            await CompressNextBlockAsync(cancellationToken).ConfigureAwait(false);
        }

        var length = (int)Math.Min(maxPartBytes, PendingBytes);
        if (length == 0)
        {
            return null;
        }

        var part = ByteString.CopyFrom(compressed.GetBuffer(), offset: returnedBytes, count: length);
        returnedBytes += length;
        if (PendingBytes == 0)
        {
            DropReturnedBytes();
        }

        hash.AppendData(part.Span);
        PartCount++;
        return part;
    }

    /// <summary>Returns the SHA-256 hash of all parts returned so far, in lowercase hex.</summary>
    public string GetSha256() => Convert.ToHexStringLower(hash.GetCurrentHash());

    /// <inheritdoc/>
    public async ValueTask DisposeAsync()
    {
        await compressor.DisposeAsync().ConfigureAwait(false);
        await compressed.DisposeAsync().ConfigureAwait(false);
        hash.Dispose();
    }

    // Moves the pending bytes to the start of the compressor's output, to make room for new bytes.
    private void DropReturnedBytes()
    {
        if (returnedBytes == 0)
        {
            return;
        }

        var pending = compressed.GetBuffer().AsMemory(returnedBytes, (int)PendingBytes);
        pending.CopyTo(compressed.GetBuffer());
        compressed.SetLength(pending.Length);
        compressed.Position = pending.Length;
        returnedBytes = 0;
    }

    private async ValueTask CompressNextBlockAsync(CancellationToken cancellationToken)
    {
        var bytesRead = await input.ReadAsync(buffer, cancellationToken).ConfigureAwait(false);
        UncompressedBytesRead += bytesRead;
        if (bytesRead > 0)
        {
            await compressor.WriteAsync(buffer.AsMemory(0, bytesRead), cancellationToken).ConfigureAwait(false);
        }
        else
        {
            // Disposing of the compressor makes it write its remaining bytes and the gzip trailer.
            isInputExhausted = true;
            await compressor.DisposeAsync().ConfigureAwait(false);
        }
    }
}
