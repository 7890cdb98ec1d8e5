using System.Collections.Immutable;
using Grpc.Core;
using Vectron.PlacementDriver.Cli.Commands;
using Vectron.PlacementDriver.Client;
using Vectron.PlacementDriver.Health;
using Vectron.PlacementDriver.Protocol.Admin.V1;

namespace Vectron.PlacementDriver.Cli.Diagnosis;

/// <summary>What each address on the command line answered to a call for the node's own status.</summary>
/// <param name="Answers">The statuses.</param>
/// <param name="Failures">The addresses that gave none.</param>
internal sealed record AddressSurvey(
    ImmutableArray<StatusSurvey.Answer> Answers, ImmutableArray<AddressFailure> Failures)
{
    /// <summary>Calls all addresses at once. This takes at most <see cref="StatusSurvey.Timeout"/>.</summary>
    public static async Task<AddressSurvey> RunAsync(
        Session session, IEnumerable<string> addresses, CancellationToken cancellationToken)
    {
        var survey = new StatusSurvey(session, session.Timeout);
        var outcomes = await Task.WhenAll(addresses.Distinct().Select(AskAsync));
        return new AddressSurvey(
            [.. outcomes.SelectMany(outcome => outcome.Answers)],
            [.. outcomes.SelectMany(outcome => outcome.Failures)]);

        async Task<AddressSurvey> AskAsync(string address)
        {
            try
            {
                var status = await survey.AskAsync(address, Consistency.Local, cancellationToken);
                return new AddressSurvey([new StatusSurvey.Answer(address, status)], Failures: []);
            }
            catch (PlacementDriverException failure)
            {
                var attempt = failure.InnerException as RpcException;
                return new AddressSurvey(Answers: [], [AddressFailure.Of(address, attempt, failure.Detail)]);
            }
        }
    }

    /// <summary>Calls the addresses that gave no answer again, because a busy machine may have been too slow.</summary>
    public async Task<AddressSurvey> RepeatUnansweredAsync(Session session, CancellationToken cancellationToken)
    {
        var unanswered = Failures.Where(failure => failure.Kind is AddressFailure.NoAnswer or AddressFailure.Lookup)
            .ToArray();
        var second = await RunAsync(session, unanswered.Select(failure => failure.Address), cancellationToken);
        return new AddressSurvey([.. Answers, .. second.Answers], [.. Failures.Except(unanswered), .. second.Failures]);
    }

    /// <summary>Returns a line for each address that failed.</summary>
    public IEnumerable<string> DescribeFailures() => Failures.Select(failure => failure.Describe());

    /// <summary>Creates the finding for a survey in which every address failed.</summary>
    public HealthFinding DescribeOutage()
    {
        var finding = Findings.Error(
            $"no node answers: {string.Join("; ", DescribeFailures())}", string.Join(". ", ListAdvice()));
        finding.Check = Checks.NoAnswer.Name;
        return finding;
    }

    private IEnumerable<string> ListAdvice()
    {
        if (Failures.All(failure => failure.Kind == AddressFailure.Lookup))
        {
            yield return AddressFailure.LookupAdvice;
            yield break;
        }

        yield return "if an address is a proxy or a tunnel, check that first. "
            + "Then look at a node's log, its disk and its -grpc-addr";
        if (HasFailure(AddressFailure.Lookup))
        {
            yield return $"For a lookup, {AddressFailure.LookupAdvice}";
        }

        if (HasFailure(AddressFailure.NoSuchName))
        {
            yield return "For a name, check --address and DNS";
        }

        if (Failures.Any(failure => failure.WasClosed))
        {
            yield return "A node that has reached -max-connections or its open file limit closes new connections, "
                + "and logs that";
        }

        if (HasFailure(AddressFailure.NoAnswer))
        {
            yield return "Where no answer comes, check the machine, the firewall and the network's MTU too";
        }

        if (HasFailure(AddressFailure.Tls))
        {
            yield return "For TLS, check --ca, the node's certificate and this machine's clock";
        }
    }

    private bool HasFailure(string kind) => Failures.Any(failure => failure.Kind == kind);
}
