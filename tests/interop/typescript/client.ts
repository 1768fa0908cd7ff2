// Ordinary calls through a client that is generated from /openapi.json. They need no cast and no null assertion.
import createClient from "openapi-fetch";
import type { operations, paths } from "./caucus.js";

declare const process: { argv: string[] };
const [baseUrl, password] = process.argv.slice(2);
const client = createClient<paths>({ baseUrl });

interface House {
  area: number;
  town: string;
}
const house: House = { area: 100, town: "Oslo" };

const get = await client.GET("/consensus", { params: { query: { area: 100, town: "Oslo", quorum: 1 } } });
if (get.error) throw new Error(get.error.detail);
const counted: number = get.data.counted;
const voters: string[] = get.data.votes.map((vote) => vote.name);

const one = await client.POST("/consensus", { body: { features: house, weights: { ana: 2 } } });
if (one.error || "results" in one.data) throw new Error("no reply for one row");

const many = await client.POST("/consensus", { body: { instances: [house, [100, "Oslo"], { area: 40, town: null }] } });
if (many.error || !("results" in many.data)) throw new Error("no reply for many rows");
const predictions = [get.data.prediction, one.data.prediction, ...many.data.results.map((result) => result.prediction)];

const team = await client.GET("/members", { headers: { Authorization: `Bearer ${password}` } });
const members = team.data?.members.map((member) => member.name);
const refused = (await client.GET("/members")).error?.status;

console.log(JSON.stringify({ counted, voters, predictions, members, refused }));

// @ts-expect-error: area is a number
export const text: operations["getConsensus"]["parameters"]["query"] = { area: "large" };
// @ts-expect-error: there is no such feature
export const typo: operations["postConsensus"]["requestBody"]["content"]["application/json"] = { features: { aera: 100 } };
