using System.Text.Json;

namespace OrleansStore.Contract.Collections;

// These records declare the members of a query and its page for QueryJson and for the OpenAPI document. Nothing is serialized from them.

/// <summary>A query of one index. Bounds and the prefix apply to the member that follows those of <c>equal</c>.</summary>
/// <param name="Index">The name of the index.</param>
/// <param name="Equal">For each leading member, a value or <c>{"anyOf":[...]}</c>. Results are sorted by the following members, and then by id.</param>
/// <param name="GreaterThan">An exclusive lower bound.</param>
/// <param name="AtLeast">An inclusive lower bound.</param>
/// <param name="LessThan">An exclusive upper bound.</param>
/// <param name="AtMost">An inclusive upper bound.</param>
/// <param name="StartsWith">The prefix of a text.</param>
/// <param name="NotEqual">A value that the member must not have.</param>
/// <param name="NoneOf">The values that the member must not have, in place of <c>notEqual</c>.</param>
/// <param name="Version">The <c>$version</c> that the caller writes. The query then fails while a document has an incompatible one.</param>
/// <param name="CompatibleWith">With <c>version</c>: the <c>$compatibleWith</c> that the caller writes.</param>
/// <param name="Where">Up to eight conditions on members that the index need not have.</param>
/// <param name="Descending">Whether the order is reversed.</param>
/// <param name="Limit">The most documents: from 1 to 1,000, and 100 by default.</param>
/// <param name="Cursor">The <c>next</c> of the previous page.</param>
/// <param name="Count">Whether to count the matches instead of returning them.</param>
/// <param name="Guard">For one value of a unique index: whether to return a condition that protects the result in a transaction.</param>
internal sealed record QueryBody(
    string Index, IReadOnlyList<JsonElement>? Equal = null, JsonElement? GreaterThan = null, JsonElement? AtLeast = null, JsonElement? LessThan = null,
    JsonElement? AtMost = null, string? StartsWith = null, IReadOnlyList<FilterBody>? Where = null, bool Descending = false, int? Limit = null,
    string? Cursor = null, bool Count = false, bool Guard = false, JsonElement? NotEqual = null, IReadOnlyList<JsonElement>? NoneOf = null,
    int? Version = null, int? CompatibleWith = null);

/// <summary>Conditions on one member. For an array, one element must meet them all. Values of another kind never do.</summary>
/// <param name="Path">The names from the document down to the value. <c>[]</c> stands for each element of an array.</param>
/// <param name="Kind">The kind of the member. Without one, each value of the conditions matches only values of its own JSON type.</param>
/// <param name="Equal">The value that it must have.</param>
/// <param name="AnyOf">The values of which it must have one, in place of <c>equal</c>.</param>
/// <param name="GreaterThan">An exclusive lower bound.</param>
/// <param name="AtLeast">An inclusive lower bound.</param>
/// <param name="LessThan">An exclusive upper bound.</param>
/// <param name="AtMost">An inclusive upper bound.</param>
/// <param name="StartsWith">The prefix of a text.</param>
/// <param name="IgnoreCase">Whether texts that differ only in case are the same.</param>
/// <param name="Default">The value that counts if the member is omitted.</param>
/// <param name="Levels">With 2, <c>default</c> also applies if the enclosing object is omitted, and so on. It is 1 by default.</param>
/// <param name="NotEqual">A value that it must not have. In an array, no element may have it.</param>
/// <param name="NoneOf">The values that it must not have, in place of <c>notEqual</c>.</param>
/// <param name="Required">Whether the query fails if it meets a document that omits the member.</param>
internal sealed record FilterBody(
    IReadOnlyList<string> Path, string? Kind = null, JsonElement? Equal = null, IReadOnlyList<JsonElement>? AnyOf = null, JsonElement? GreaterThan = null,
    JsonElement? AtLeast = null, JsonElement? LessThan = null, JsonElement? AtMost = null, string? StartsWith = null, bool IgnoreCase = false,
    JsonElement? Default = null, int? Levels = null, JsonElement? NotEqual = null, IReadOnlyList<JsonElement>? NoneOf = null, bool Required = false);

/// <summary>A page of a query. It may have fewer documents than the limit, or none, and still not be the last.</summary>
/// <param name="Items">The documents.</param>
/// <param name="Next">The cursor of the next page; null on the last page.</param>
/// <param name="Count">With <c>count</c>: the number of matches.</param>
/// <param name="Guard">With <c>guard</c>: a condition for the <c>if</c> of a transaction, which holds while the result is unchanged.</param>
internal sealed record QueryAnswer(IReadOnlyList<DocumentEntry> Items, string? Next, long? Count = null, CompareBody? Guard = null);

/// <summary>A document that a query found.</summary>
/// <param name="Id">Its id.</param>
/// <param name="Key">Its key, percent-encoded.</param>
/// <param name="Revision">The revision of its last change.</param>
/// <param name="Document">Its JSON, as it was stored.</param>
/// <param name="Expires">When it expires.</param>
/// <param name="Lease">The lease that it is attached to.</param>
internal sealed record DocumentEntry(string Id, StoreKey Key, Revision Revision, JsonElement Document, WallTime? Expires = null, LeaseId? Lease = null);
