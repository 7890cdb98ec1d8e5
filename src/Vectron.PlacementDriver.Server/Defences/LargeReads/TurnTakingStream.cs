namespace Vectron.PlacementDriver.Server.Defences.LargeReads;

/// <summary>
/// A response body for a writer that computes between its writes, such as a serializer. Each write ends the call's
/// turn, and returns with the next one.
/// </summary>
internal sealed class TurnTakingStream(Stream inner, LargeRead read) : Stream
{
    public override bool CanRead => false;

    public override bool CanSeek => false;

    public override bool CanWrite => true;

    public override long Length => throw new NotSupportedException();

    public override long Position
    {
        get => throw new NotSupportedException();
        set => throw new NotSupportedException();
    }

    public override async ValueTask WriteAsync(
        ReadOnlyMemory<byte> buffer, CancellationToken cancellationToken = default)
    {
        await read.SendAsync(inner.WriteAsync(buffer, cancellationToken).AsTask(), buffer.Length);
        await read.TakeTurnAsync(cancellationToken);
    }

    public override Task WriteAsync(byte[] buffer, int offset, int count, CancellationToken cancellationToken) =>
        WriteAsync(buffer.AsMemory(offset, count), cancellationToken).AsTask();

    public override Task FlushAsync(CancellationToken cancellationToken) =>
        read.SendAsync(inner.FlushAsync(cancellationToken), bytes: 0);

    public override void Flush() => throw new NotSupportedException();

    public override int Read(byte[] buffer, int offset, int count) => throw new NotSupportedException();

    public override long Seek(long offset, SeekOrigin origin) => throw new NotSupportedException();

    public override void SetLength(long value) => throw new NotSupportedException();

    public override void Write(byte[] buffer, int offset, int count) => throw new NotSupportedException();
}
