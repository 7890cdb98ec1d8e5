using System.Globalization;
using Grpc.Core;
using Grpc.Core.Interceptors;
using Vectron.PlacementDriver.Platform.Connections;
using Vectron.PlacementDriver.Protocol.Admin.V1;
using Vectron.PlacementDriver.Server.Rpc.Calls;
using Vectron.PlacementDriver.Server.Security;
using Vectron.PlacementDriver.Server.Settings;

namespace Vectron.PlacementDriver.Server.Hosting;

/// <summary>The <c>readmit</c> subcommand: asks the leader to readmit a node that lost its data directory.</summary>
internal static class ReadmitCommand
{
    /// <summary>The name of the subcommand.</summary>
    public const string Name = "readmit";

    private static readonly TimeSpan Timeout = TimeSpan.FromMinutes(2);

    /// <summary>
    /// Calls the node at <c>-grpc-addr</c>. If that node is not the leader, calls the leader named in its response.
    /// </summary>
    public static async Task<ServerExitCode> RunAsync(
        CommandLine commandLine, TimeProvider time, TextWriter output, TextWriter error)
    {
        var errors = new SettingErrors();
        var target = CommandTarget.Read(commandLine, errors, Environment.GetEnvironmentVariable);
        if (errors.HasErrors)
        {
            await error.WriteLineAsync($"{Name}: {errors}");
            return ServerExitCode.WrongSettings;
        }

        if (ParseRequest(commandLine) is not { } request)
        {
            await error.WriteLineAsync("readmit: usage: readmit -grpc-addr HOST:PORT NODE_ID INCARNATION");
            return ServerExitCode.WrongSettings;
        }

        try
        {
            return await ReadmitAtLeaderAsync(target, request, time, output, error);
        }
        catch (CredentialException exception)
        {
            await error.WriteLineAsync($"{Name}: {exception.Message}");
            return ServerExitCode.WrongSettings;
        }
    }

    private static ReadmitMemberRequest? ParseRequest(CommandLine commandLine)
    {
        if (commandLine.Operands is not [var nodeIdText, var incarnation])
        {
            return null;
        }

        if (!ulong.TryParse(nodeIdText, NumberStyles.None, CultureInfo.InvariantCulture, out var nodeId))
        {
            return null;
        }

        return new ReadmitMemberRequest { NodeId = nodeId, Incarnation = incarnation };
    }

    private static async Task<ServerExitCode> ReadmitAtLeaderAsync(
        CommandTarget target, ReadmitMemberRequest request, TimeProvider time, TextWriter output, TextWriter error)
    {
        var failure = await SendRequestAsync(target, target.Address, request, time);
        if (failure?.Trailers.GetValue(RpcMetadata.Leader) is { } leader)
        {
            await output.WriteLineAsync($"{target.Address} is not the leader, asking {leader}");
            failure = await SendRequestAsync(target, leader, request, time);
        }

        if (failure is null)
        {
            await output.WriteLineAsync($"node {request.NodeId} is a member with incarnation {request.Incarnation}");
            return ServerExitCode.Ok;
        }

        var reason = failure.Status.DebugException is not null
            ? $"no answer from {target.Address}: {ConnectionErrors.GetPlainDetail(failure)}"
            : $"{failure.Status.Detail} ({failure.StatusCode})";
        await error.WriteLineAsync($"{Name}: {reason}");
        var isRequestInvalid = failure.StatusCode == StatusCode.InvalidArgument;
        return isRequestInvalid ? ServerExitCode.WrongSettings : ServerExitCode.Unexpected;
    }

    // Returns the call's failure; null if the call succeeded.
    private static async Task<RpcException?> SendRequestAsync(
        CommandTarget target, string address, ReadmitMemberRequest request, TimeProvider time)
    {
        var progress = new ConnectionProgress();
        using var channel = target.Connect(address, progress);
        try
        {
            var deadline = (time.GetUtcNow() + Timeout).UtcDateTime;
            var client = new Protocol.Admin.V1.MemberService.MemberServiceClient(channel.Intercept(progress));
            await client.ReadmitMemberAsync(request, target.CreateHeaders(), deadline);
            return null;
        }
        catch (RpcException failure)
        {
            return failure;
        }
    }
}
