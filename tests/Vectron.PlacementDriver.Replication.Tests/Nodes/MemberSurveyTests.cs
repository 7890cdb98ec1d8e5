using System.Net.Sockets;
using System.Security.Authentication;
using Grpc.Core;
using Vectron.PlacementDriver.Platform.Connections;
using Vectron.PlacementDriver.Protocol.Admin.V1;
using Vectron.PlacementDriver.Replication.Members;
using Vectron.PlacementDriver.Replication.Transport;
using Step = Vectron.PlacementDriver.Platform.Connections.ConnectionProgress.Step;

namespace Vectron.PlacementDriver.Replication.Tests.Nodes;

public sealed class MemberSurveyTests
{
    [Fact]
    public void ExplainFailure_RejectedCertificate_ReturnsOnlyTheInnerExceptionMessage()
    {
        const string Reason = "node 3 was refused: the certificate 'CN=n3' (serial 01) is valid from 2025-01-01 to 2025-12-31 only";
        var wrapped = new HttpRequestException("An exception occurred while invoking the PlaintextStreamFilter.", new AuthenticationException(Reason));

        MemberSurvey.ExplainFailure(CreateRpcException(StatusCode.Internal, wrapped)).Should().Be(Reason);
        MemberSurvey.ExplainFailure(CreateRpcException(StatusCode.Unavailable, wrapped)).Should().Be(Reason);
    }

    [Theory]
    [InlineData(SocketError.HostNotFound)]
    [InlineData(SocketError.NoData)]
    public void ExplainFailure_UnknownHostName_ReportsThatTheNameCannotBeResolved(SocketError error)
    {
        var failure = CreateRpcException(StatusCode.Unavailable, new HttpRequestException("Name or service not known", new SocketException((int)error)));

        MemberSurvey.ExplainFailure(failure).Should().Be("its host name cannot be resolved");
        PeerCallFailure.FindMisconfiguration(failure).Should().StartWith("its host name cannot be resolved: correct the name");
    }

    [Theory]
    [InlineData(Step.Lookup, NodeCallFailure.UnknownHost, "no name server answered the lookup of pd2 in time")]
    [InlineData(Step.Connection, NodeCallFailure.TimedOut, "does not answer: the attempt to connect timed out")]
    [InlineData(Step.Handshake, NodeCallFailure.TimedOut, "does not answer: the TLS handshake timed out")]
    internal void ExplainFailure_Timeout_NamesTheStep(Step step, NodeCallFailure kind, string expected)
    {
        var progress = new ConnectionProgress();
        progress.Record(step, "pd2");

        var failure = progress.ExplainTimeout(StatusCode.DeadlineExceeded);

        MemberSurvey.ExplainFailure(failure).Should().Be(expected);
        PeerCallFailure.Classify(failure).Should().Be(kind);
        PeerCallFailure.IsUnsent(failure).Should().BeFalse("the step is that of the channel, not of this call");
    }

    [Fact]
    public void ExplainFailure_ConnectionClosedDuringTheHandshake_SaysThatTheNodeDoesNotAnswer()
    {
        var cause = new HttpRequestException(
            "An HTTP/2 connection could not be established because the server did not complete the HTTP/2 handshake.");
        var failure = CreateRpcException(StatusCode.Internal, cause);

        MemberSurvey.ExplainFailure(failure).Should().Be("does not answer: it closed the connection");
        PeerCallFailure.FindMisconfiguration(failure).Should().StartWith("it closed the connection without an answer");
    }

    [Fact]
    public void FindMisconfiguration_NodeKilledDuringACall_DoesNotClaimThatItRefusesPlainText()
    {
        var cause = new HttpRequestException(HttpRequestError.ResponseEnded, "The response ended prematurely.");

        PeerCallFailure.FindMisconfiguration(CreateRpcException(StatusCode.Unavailable, cause))
            .Should().StartWith("it closed the connection without an answer: check that it is running");
    }

    [Fact]
    public void FindMisconfiguration_NodeRequiresTls_SaysThatItRefusesPlainText()
    {
        var refusal = new HttpProtocolException(0xc, "INADEQUATE_SECURITY", innerException: null);
        var cause = new HttpRequestException("The request was aborted.", refusal);

        PeerCallFailure.FindMisconfiguration(CreateRpcException(StatusCode.Internal, cause))
            .Should().StartWith("it does not accept plain text");
    }

    [Theory]
    [InlineData("Cannot determine the frame size or a corrupted frame was received.", true)]
    [InlineData("node 3 was refused: the certificate 'CN=mainframe' has expired", false)]
    public void FailedHandshake_IsACertificateProblem_AndAMismatchOnlyForPlainText(string text, bool isMismatch)
    {
        var failure = CreateRpcException(StatusCode.Internal, new AuthenticationException(text));

        MemberSurvey.GetProblemKind(failure).Should().Be(MemberProblem.Certificate);
        MemberSurvey.IsTlsMismatch(failure).Should().Be(isMismatch);
    }

    [Fact]
    public void ExplainFailure_OtherErrors_SaysThatTheNodeDoesNotAnswerOrReturnsTheStatusDetail()
    {
        MemberSurvey.ExplainFailure(CreateRpcException(StatusCode.Unavailable, new HttpRequestException("refused")))
            .Should().Be("does not answer");
        MemberSurvey.ExplainFailure(CreateRpcException(StatusCode.DeadlineExceeded, null))
            .Should().Be("does not answer: the call timed out");
        MemberSurvey.ExplainFailure(CreateRpcException(StatusCode.FailedPrecondition, null)).Should().Be("detail");
    }

    [Theory]
    [InlineData(SocketError.HostNotFound, NodeCallFailure.UnknownHost, "cannot be resolved")]
    [InlineData(SocketError.ConnectionRefused, NodeCallFailure.ConnectionRefused, "the connection was refused")]
    [InlineData(SocketError.HostUnreachable, NodeCallFailure.NoRoute, "no route to its host")]
    [InlineData(SocketError.TimedOut, NodeCallFailure.TimedOut, "timed out")]
    public void FailedConnection_IsClassifiedAndExplained(SocketError error, NodeCallFailure kind, string text)
    {
        var cause = new HttpRequestException("failed", new SocketException((int)error));
        var failure = CreateRpcException(StatusCode.Unavailable, cause);

        PeerCallFailure.Classify(failure).Should().Be(kind);
        MemberSurvey.ExplainFailure(failure).Should().EndWith(text);
    }

    [Theory]
    [InlineData(StatusCode.Unauthenticated, NodeCallFailure.CallerCertificate)]
    [InlineData(StatusCode.FailedPrecondition, NodeCallFailure.ErrorAnswer)]
    [InlineData(StatusCode.Internal, NodeCallFailure.Unspecified)]
    public void Refusal_ShowsWhetherThePeerRuns(StatusCode code, NodeCallFailure kind) =>
        PeerCallFailure.Classify(CreateRpcException(code, cause: null)).Should().Be(kind);

    private static RpcException CreateRpcException(StatusCode code, Exception? cause) => new(new Status(code, "detail", cause!));
}
