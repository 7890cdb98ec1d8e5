using System.IO.Pipelines;

namespace Vectron.PlacementDriver.Server.Hosting;

/// <summary>
/// The pipe of a plain-text connection. Detects when a client starts a TLS handshake, which the HTTP parser would only see as an
/// invalid request.
/// </summary>
/// <param name="inner">The connection.</param>
/// <param name="onTlsHandshake">Called when the client starts a TLS handshake.</param>
internal sealed class PlainTextPipe(IDuplexPipe inner, Action onTlsHandshake) : PipeReader, IDuplexPipe
{
    // The record type of a TLS handshake: RFC 8446, section 5.1. No HTTP request begins with a control character.
    private const byte HandshakeRecordType = 22;

    private bool hasCheckedFirstByte;

    /// <inheritdoc/>
    public PipeReader Input => this;

    /// <inheritdoc/>
    public PipeWriter Output => inner.Output;

    /// <inheritdoc/>
    public override async ValueTask<ReadResult> ReadAsync(CancellationToken cancellationToken = default)
    {
        var result = await inner.Input.ReadAsync(cancellationToken);
        DetectHandshake(result);
        return result;
    }

    /// <inheritdoc/>
    public override bool TryRead(out ReadResult result)
    {
        var hasResult = inner.Input.TryRead(out result);
        if (hasResult)
        {
            DetectHandshake(result);
        }

        return hasResult;
    }

    /// <inheritdoc/>
    public override void AdvanceTo(SequencePosition consumed) => inner.Input.AdvanceTo(consumed);

    /// <inheritdoc/>
    public override void AdvanceTo(SequencePosition consumed, SequencePosition examined) => inner.Input.AdvanceTo(consumed, examined);

    /// <inheritdoc/>
    public override void CancelPendingRead() => inner.Input.CancelPendingRead();

    /// <inheritdoc/>
    public override void Complete(Exception? exception = null) => inner.Input.Complete(exception);

    private void DetectHandshake(ReadResult result)
    {
        if (hasCheckedFirstByte || result.Buffer.IsEmpty)
        {
            return;
        }

        hasCheckedFirstByte = true;
        if (result.Buffer.FirstSpan[0] == HandshakeRecordType)
        {
            onTlsHandshake();
        }
    }
}
