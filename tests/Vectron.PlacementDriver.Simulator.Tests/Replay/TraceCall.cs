using Google.Protobuf;
using Vectron.PlacementDriver.Simulator.Probing;

namespace Vectron.PlacementDriver.Simulator.Tests.Replay;

/// <summary>One recorded call.</summary>
/// <param name="Line">The 1-based line number in the file.</param>
/// <param name="At">When the call was made, measured from the start of the recording.</param>
/// <param name="Client">The caller's name in the recording.</param>
/// <param name="Method">The RPC.</param>
/// <param name="Request">The request.</param>
/// <param name="Response">The recorded response, if any. The driver under test may respond differently.</param>
internal sealed record TraceCall(
    int Line, TimeSpan At, string Client, PlacementMethod Method, IMessage Request, IMessage? Response);
