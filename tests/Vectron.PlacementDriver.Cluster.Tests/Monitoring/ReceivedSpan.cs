namespace Vectron.PlacementDriver.Cluster.Tests.Monitoring;

/// <summary>A span that the collector has received.</summary>
/// <param name="Node">The instance id of the exporting node, in the form "clusterId/nodeId".</param>
/// <param name="TraceId">The trace id in lowercase hex.</param>
/// <param name="Id">The span id in lowercase hex.</param>
/// <param name="ParentId">The parent span's id in lowercase hex; empty for a root span.</param>
/// <param name="Name">The span's name.</param>
internal sealed record ReceivedSpan(string Node, string TraceId, string Id, string ParentId, string Name);
