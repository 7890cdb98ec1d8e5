using System.IO.Pipelines;

namespace Vectron.PlacementDriver.Server.Defences.Connections;

/// <summary>
/// Counts the bytes sent to a client and reports them to the connection's <see cref="FrameBudget"/>. The budget grows
/// with these bytes, because a client that receives a lot of data has to send many HTTP/2 window updates.
/// </summary>
/// <param name="inner">The underlying writer.</param>
/// <param name="budget">Limits the frames that the client may send.</param>
internal sealed class CountingPipeWriter(PipeWriter inner, FrameBudget budget) : PipeWriter
{
    /// <inheritdoc/>
    public override bool CanGetUnflushedBytes => inner.CanGetUnflushedBytes;

    /// <inheritdoc/>
    public override long UnflushedBytes => inner.UnflushedBytes;

    /// <inheritdoc/>
    public override Memory<byte> GetMemory(int sizeHint = 0) => inner.GetMemory(sizeHint);

    /// <inheritdoc/>
    public override Span<byte> GetSpan(int sizeHint = 0) => inner.GetSpan(sizeHint);

    /// <inheritdoc/>
    public override void Advance(int bytes)
    {
        budget.RecordSentBytes(bytes);
        inner.Advance(bytes);
    }

    /// <inheritdoc/>
    public override ValueTask<FlushResult> FlushAsync(CancellationToken cancellationToken = default) => inner.FlushAsync(cancellationToken);

    /// <inheritdoc/>
    public override ValueTask<FlushResult> WriteAsync(ReadOnlyMemory<byte> source, CancellationToken cancellationToken = default)
    {
        budget.RecordSentBytes(source.Length);
        return inner.WriteAsync(source, cancellationToken);
    }

    /// <inheritdoc/>
    public override void CancelPendingFlush() => inner.CancelPendingFlush();

    /// <inheritdoc/>
    public override void Complete(Exception? exception = null) => inner.Complete(exception);
}
