using Google.Protobuf;

namespace Vectron.PlacementDriver.Simulator.Replay;

/// <summary>One recorded call.</summary>
/// <param name="Line">Its line in the file, from 1.</param>
/// <param name="At">When the call was made, measured from the start of the recording.</param>
/// <param name="Client">The caller's name in the recording.</param>
/// <param name="Method">The RPC.</param>
/// <param name="Request">What was sent.</param>
/// <param name="Response">The recorded driver's answer, if any. Another driver may answer differently.</param>
internal sealed record TraceCall(
    int Line, TimeSpan At, string Client, PlacementMethod Method, IMessage Request, IMessage? Response);
