namespace Vectron.PlacementDriver.Server.Offline;

/// <summary>Reads a sequence of byte arrays as one stream, without holding them all in memory.</summary>
internal sealed class ConcatenatedStream(IEnumerator<byte[]> parts) : Stream
{
    private ReadOnlyMemory<byte> unread;

    public override bool CanRead => true;

    public override bool CanSeek => false;

    public override bool CanWrite => false;

    public override long Length => throw new NotSupportedException();

    public override long Position
    {
        get => throw new NotSupportedException();
        set => throw new NotSupportedException();
    }

    public override int Read(byte[] buffer, int offset, int count)
    {
        while (unread.IsEmpty && parts.MoveNext())
        {
            unread = parts.Current;
        }

        var length = Math.Min(count, unread.Length);
        unread[..length].CopyTo(buffer.AsMemory(offset));
        unread = unread[length..];
        return length;
    }

    public override void Flush()
    {
    }

    public override long Seek(long offset, SeekOrigin origin) => throw new NotSupportedException();

    public override void SetLength(long value) => throw new NotSupportedException();

    public override void Write(byte[] buffer, int offset, int count) => throw new NotSupportedException();
}
