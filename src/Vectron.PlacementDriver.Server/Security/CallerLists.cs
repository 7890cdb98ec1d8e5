using Vectron.PlacementDriver.Protocol.Admin.V1;

namespace Vectron.PlacementDriver.Server.Security;

/// <summary>Joins the nodes' lists of credentials.</summary>
internal static class CallerLists
{
    /// <summary>Returns the first credentials of all lists, each with its last use on any node.</summary>
    public static ListCallersResponse Merge(IReadOnlyCollection<ListCallersResponse> answers, int limit)
    {
        var credentials = answers.SelectMany(answer => answer.Credentials)
            .OrderBy(credential => credential.Name, StringComparer.Ordinal)
            .ThenBy(credential => credential.Role, StringComparer.Ordinal)
            .ThenBy(credential => credential.Id, StringComparer.Ordinal)
            .ThenByDescending(credential => credential.LastUsedUnixMs)
            .DistinctBy(credential => (credential.Name, credential.Role, credential.Id))
            .ToList();
        return new ListCallersResponse
        {
            Credentials = { credentials.Take(limit) },
            More = credentials.Count > limit || answers.Any(answer => answer.More),
            SilentNodeIds = { answers.SelectMany(answer => answer.SilentNodeIds).Order() },
            SinceUnixMs = answers.Select(answer => answer.SinceUnixMs).DefaultIfEmpty().Max(),
        };
    }
}
