using System.Text.Json;
using System.Text.Json.Serialization;

namespace OrleansStore.Contract.Collections;

/// <summary>A change of a collection. Repeating it changes nothing, except that <c>rebuild</c> starts another build.</summary>
/// <param name="Create">Whether the collection is created if it does not exist; true by default.</param>
/// <param name="Indexes">Indexes to add unless they exist. The other indexes stay.</param>
/// <param name="MinVersion">The lowest <c>$version</c> that a written document may have from now on. It never falls.</param>
/// <param name="Rebuild">The name of an index to build again.</param>
/// <param name="Drop">The name of an index to drop.</param>
/// <param name="Versions">Whether to add the index <c>_versions</c>, which queries with a <c>version</c> need.</param>
internal sealed record CollectionBody(
    bool? Create = null, IReadOnlyList<IndexBody>? Indexes = null, int? MinVersion = null, string? Rebuild = null, string? Drop = null,
    bool Versions = false);

/// <summary>The definition of an index.</summary>
/// <param name="Members">One to four members, in the order in which they sort.</param>
/// <param name="Name">Up to 64 letters, digits, <c>-</c>, <c>.</c> and <c>_</c>. It may be omitted if the path names the index.</param>
/// <param name="Unique">Whether two documents may not have the same values.</param>
/// <param name="IgnoreCase">Whether texts that differ only in case are the same.</param>
/// <param name="ExactCase">Whether names match only in their exact case. Otherwise one in another case counts if the exact one is absent.</param>
internal sealed record IndexBody(IReadOnlyList<MemberEntry> Members, string? Name = null, bool Unique = false, bool IgnoreCase = false, bool ExactCase = false);

/// <summary>An indexed member of documents.</summary>
/// <param name="Path">The names from the document down to the value. <c>[]</c> stands for each element of an array.</param>
/// <param name="Kind"><c>text</c>, <c>number</c>, <c>boolean</c>, <c>time</c>, <c>duration</c> or <c>guid</c>.</param>
/// <param name="Default">The value that counts if the member is omitted.</param>
/// <param name="Required">Whether a document that omits the member is refused.</param>
/// <param name="IgnoreCase">Whether this member ignores case even if its index does not.</param>
/// <param name="Levels">With 2, <c>default</c> and <c>required</c> also apply if the enclosing object is omitted, and so on. It is 1 by default.</param>
internal sealed record MemberEntry(
    IReadOnlyList<string> Path, string Kind, JsonElement? Default = null, bool Required = false, bool IgnoreCase = false, int? Levels = null);

/// <summary>An index and its state.</summary>
/// <param name="Name">Its name.</param>
/// <param name="State"><c>building</c>, <c>ready</c>, <c>failed</c> or <c>dropped</c>.</param>
/// <param name="Members">Its members, in the order in which they sort.</param>
/// <param name="Unique">Whether two documents may not have the same values.</param>
/// <param name="IgnoreCase">Whether texts that differ only in case are the same.</param>
/// <param name="Generation">How many builds were requested.</param>
/// <param name="Problems">If it has failed and the caller may list the documents: up to 20 that do not fit.</param>
/// <param name="ExactCase">Whether names match only in their exact case. Otherwise one in another case counts if the exact one is absent.</param>
internal sealed record IndexAnswer(
    string Name, string State, IReadOnlyList<MemberEntry> Members, bool Unique, bool IgnoreCase, int Generation, IReadOnlyList<DocumentProblemEntry> Problems,
    [property: JsonIgnore(Condition = JsonIgnoreCondition.Never)] bool ExactCase = false);

/// <summary>A document that does not agree with an index.</summary>
/// <param name="Id">Its id.</param>
/// <param name="Message">Describes the problem. It contains no values.</param>
internal sealed record DocumentProblemEntry(string Id, string Message);

/// <summary>A collection and its indexes.</summary>
/// <param name="Name">Its name.</param>
/// <param name="Version">Rises with every change of the schema or of a state. The field <c>schema</c> of a transaction compares it.</param>
/// <param name="MinVersion">The lowest <c>$version</c> that a written document may have.</param>
/// <param name="Indexes">All indexes, including the dropped ones.</param>
/// <param name="Preparing">Whether a program should wait before it uses the collection, for example because not all buckets enforce its schema yet.</param>
/// <param name="Settled">Whether all builds and drops have ended.</param>
/// <param name="Visited">How many documents the running build has visited.</param>
/// <param name="Total">How many documents the running build must visit.</param>
/// <param name="Stall">Why the work on the indexes is not making progress.</param>
internal sealed record CollectionAnswer(
    string Name, ulong Version, int MinVersion, IReadOnlyList<IndexAnswer> Indexes, bool Preparing, bool Settled, long Visited = 0, long Total = 0,
    string? Stall = null);

/// <summary>A page of collections in the order of their names.</summary>
/// <param name="Items">The collections.</param>
/// <param name="Next">The cursor of the next page, which is the name of a collection; null on the last page.</param>
internal sealed record CollectionsAnswer(IReadOnlyList<CollectionAnswer> Items, string? Next);

/// <summary>One page of the comparison of an index with the documents.</summary>
/// <param name="Missing">Documents that lack an entry.</param>
/// <param name="Stale">Entries that their document does not have.</param>
/// <param name="Next">The cursor of the next page; null on the last page.</param>
internal sealed record DifferencesAnswer(IReadOnlyList<DocumentProblemEntry> Missing, IReadOnlyList<DocumentProblemEntry> Stale, string? Next);

/// <summary>Why a write was refused with <c>duplicate-value</c> or <c>invalid-document</c>.</summary>
/// <param name="Key">The key of the document or schema, percent-encoded.</param>
/// <param name="Index">The name of the index, if the reason concerns one.</param>
/// <param name="Reason">For <c>invalid-document</c>: why it is invalid.</param>
/// <param name="Holder">For <c>duplicate-value</c>: the key of the document that has the value, if the caller may read it.</param>
/// <param name="Id">The id of the document.</param>
/// <param name="HolderId">The id of the holder.</param>
internal sealed record RefusalEntry(
    StoreKey Key, string? Index = null, string? Reason = null, StoreKey? Holder = null, string? Id = null, string? HolderId = null);
